"""Evaluate equal documents only once. A misconfiguration changes few of the documents of its base."""

import hashlib
from collections import OrderedDict
from collections.abc import Iterable, Iterator, Sequence

from auditor.policy.engine import Answers, Outcome, Policies, QueryFailure

CAPACITY = 256


class CachedPolicies(Policies):
    """Policies that keep the most recently used answers. Errors are not kept, because a timeout can cause them."""

    def __init__(self, policies: Policies) -> None:
        self._policies = policies
        self._answers: OrderedDict[tuple[tuple[str, ...], bytes], Answers] = OrderedDict()

    def ask(self, controls: Sequence[str], document: bytes, *, timeout: float) -> Answers:
        """See `Policies.ask`. Do not modify the result."""
        key = tuple(controls), hashlib.sha256(document).digest()
        answers = self._answers.pop(key, None) or self._policies.ask(controls, document, timeout=timeout)
        if not any(isinstance(answer, QueryFailure) for answer in answers.values()):
            self._answers[key] = answers
        if len(self._answers) > CAPACITY:
            self._answers.popitem(last=False)
        return answers

    def ask_many(
        self, controls: Sequence[str], documents: Iterable[tuple[str, bytes]], *, timeout: float, jobs: int = 0
    ) -> Iterator[tuple[str, Answers]]:
        """See `Policies.ask_many`. Evaluates one document at a time."""
        return ((name, self.ask(controls, document, timeout=timeout)) for name, document in documents)

    def evaluate(self, reference: str, document: bytes, *, timeout: float) -> Outcome:
        """See `Policies.evaluate`."""
        return self._policies.evaluate(reference, document, timeout=timeout)

    def close(self) -> None:
        """See `Policies.close`."""
        self._policies.close()
