"""Tell a run that a search has found. `beats` puts the story together, and the other modules write its sentences."""
