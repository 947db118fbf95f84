"""Ask for what the table of services lacks, although no result is unknown: code, and namespaces of running clusters."""

from collections.abc import Iterator

from auditor.analysis.questions.doubts import Doubt, combine
from auditor.analysis.readiness.attribution import unite
from auditor.analysis.readiness.services import Services
from auditor.analysis.scope.unlisted_namespaces import list_answers
from auditor.model.configuration import Scope
from auditor.model.question import UNLISTED_NAMESPACES, UNREAD_CODE, Answer, Question, Topic
from auditor.words import capitalize, inflect, join_quoted, shorten_list

_MOST_REPOSITORIES = 20


def ask_for_code(services: Services) -> Iterator[Question]:
    """Yield one question for the images that no audited repository builds."""
    images = services.list_unread_images()
    if not images:
        return
    names, them = shorten_list([f"`{image}`" for image in images], 3), inflect(len(images), "it", "them")
    text = f"The code of {names} was not read, so {inflect(len(images), 'it', 'they')} may have migrations."
    repositories = inflect(len(images), "repository that builds it", "repositories that build them")
    step = f"Add the {repositories} to `sources` in auditor.yaml."
    if services.of_cluster:
        text += f" It is also unknown who can change {them}."
        step = f"Clone the {repositories}, and run the audit there. Or add {them} to `sources` in auditor.yaml."
    if sources := sorted(unite(services.provenance.unread, images)):
        step += f" The provenance names {shorten_list([f'`{each}`' for each in sources], _MOST_REPOSITORIES)}."
    topic = Topic(id=UNREAD_CODE, known="\n".join(images), answers=(Answer(type="source", text=step),))
    yield combine([Doubt(topic, text, is_open=True)])


def ask_for_namespaces(scope: Scope) -> Iterator[Question]:
    """Yield one question for the namespaces that run first-party images, but that auditor.yaml assigns to no stage."""
    names = scope.running.unlisted if scope.running else []
    if not names:
        return
    topic = Topic(id=UNLISTED_NAMESPACES, known="\n".join(names), can_confirm=False, answers=list_answers(names, scope))
    subject = f"{capitalize(inflect(len(names), 'namespace'))} {join_quoted(names)}"
    text = f"{subject} {inflect(len(names), 'runs', 'run')} a first-party image, but {inflect(len(names), 'is', 'are')} not evaluated."
    yield combine([Doubt(topic, text, scope.places.get("production.namespaces"), is_open=True)])
