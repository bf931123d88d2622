"""raftlab in the browser. Python makes every page. JavaScript only shows the page, and reports clicks and keys."""
