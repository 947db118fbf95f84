"""Record what a job fetches while it runs, for both CI systems. `model/facts/inputs.py` describes these inputs."""
