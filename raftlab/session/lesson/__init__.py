"""Run a lesson. `play` decides what is right, `show` animates it, and `controls` offers the learner's actions."""
