"""The evidence of the example organization."""

import functools

from tests import auditing


@functools.cache
def demo():
    return auditing.demo()
