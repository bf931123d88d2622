"""raftlab in the browser. Python makes every page, with all its words. JavaScript only paints it and reports clicks."""
