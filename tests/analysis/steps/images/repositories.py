"""Repositories that deploy an image from Amazon ECR."""

from pathlib import Path

ECR = "123456789012.dkr.ecr.eu-west-1.amazonaws.com/shop"
KEY = "AWS_SECRET_ACCESS_KEY"


def write_files(root: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
