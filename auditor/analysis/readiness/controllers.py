"""Find the controllers that a passed result rests on, and whether a source installs them."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from auditor.analysis.vocabulary.controllers import CONTROLLERS
from auditor.model.control import PARTS
from auditor.model.evidence import Evidence
from auditor.model.ids import container_of, resource_id
from auditor.model.place import At
from auditor.model.question import Answer, Question
from auditor.model.report import AskedControl, Result

_OF_ROLLOUTS = {each.rollout_engine: name for name, each in CONTROLLERS.items() if each.rollout_engine}


class Controller(NamedTuple):
    """A controller in a cluster."""

    cluster: str
    """Empty for the rollout of a chart, which any cluster of the audit can get."""
    name: str

    @property
    def title(self) -> str:
        """Return the name of the product."""
        return CONTROLLERS[self.name].title if self.name in CONTROLLERS else self.name

    @property
    def assumption(self) -> str:
        """Return what is assumed if no source installs the controller."""
        return f"{self.title} is assumed to run in production, because no source installs it in each cluster."

    @property
    def step(self) -> str:
        """Return how to prove that the controller runs."""
        return f"Add the repository that installs {self.title}, or the running cluster, to `sources` in auditor.yaml."


class Controllers:
    """The controllers that enforce admission policies and run rollouts."""

    def __init__(self, evidence: Evidence, controls: Mapping[str, AskedControl]) -> None:
        self._evidence = evidence
        self._controls = controls
        self._admitting: dict[str, dict[Controller, At]] = defaultdict(dict)
        """Coverage -> its admission controllers, each with the location of a policy."""
        self._rolling_out: dict[str, dict[Controller, At]] = defaultdict(dict)
        """Rollout -> its controller and location. A Rollout is also a workload, whose other results do not need it."""
        for facts in (evidence, evidence.live):
            rules = {name: rule.policy for name, rule in facts.verify_rule.items()}
            rules |= {name: rule.policy for name, rule in facts.required_attestation.items()}
            for coverages in (facts.admission_coverage, facts.attestation_coverage):
                for identity, coverage in coverages.items():
                    policies = (facts.admission_policy.get(rules.get(rule, "")) for rule in coverage.covered_by or ())
                    for policy in filter(None, policies):
                        self._admitting[identity].setdefault(Controller(coverage.cluster, policy.engine), policy.at)
            for identity, rollout in facts.rollout.items():
                cluster = "" if rollout.chart else container_of(identity, evidence.containers)
                controller = Controller(cluster, _OF_ROLLOUTS[rollout.engine])
                self._rolling_out[resource_id(identity)][controller] = rollout.at
        self._assumed: dict[str, Question] = {}

    def find_needed(self, result: Result) -> Mapping[Controller, At]:
        """Return the controllers without which a passed result has no effect."""
        is_rollout = self._controls[result.control].prerequisite == PARTS["rollout_steps"]
        return (self._rolling_out if is_rollout else self._admitting).get(result.subject, {})

    def find_installation(self, controller: Controller, *, with_live: bool = False) -> At | None:
        """Return where a manifest installs a controller, None if there is none. `with_live`: also in a running cluster."""
        sides = (self._evidence, self._evidence.live) if with_live else (self._evidence,)
        clusters = (fact for side in sides for name, fact in side.cluster.items() if controller.cluster in ("", name))
        found = (each for fact in clusters for each in fact.installations or ())
        return next((each.at for each in found if each.controller == controller.name), None)

    def assume(self, results: Iterable[Result]) -> list[str]:
        """Return a sentence for each controller of the results that no source installs, and keep its question."""
        needed = {each: at for result in results for each, at in self.find_needed(result).items()}
        assumed = [each for each in sorted(needed) if self.find_installation(each, with_live=True) is None]
        for each in assumed:
            identity, answer = f"assumed/controller/{each.name}", Answer(type="source", text=each.step)
            question = Question(id=identity, state="assumed", text=each.assumption, at=needed[each], answers=[answer])
            self._assumed.setdefault(identity, question)
        return list(dict.fromkeys(each.assumption for each in assumed))

    def list_questions(self) -> list[Question]:
        """Return one question for each controller that `assume` has named."""
        return [self._assumed[identity] for identity in sorted(self._assumed)]
