"""Long work: on several processes or a Dask cluster, and with a file to continue from (see docs/large-searches.md)."""
