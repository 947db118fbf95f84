"""Send notifications to the webhook in AUDITOR_NOTIFY_URL.

Anyone with the URL of a webhook can post to it. The URL is therefore a secret, and no message contains a part of it.
"""

import os

from auditor.api.notify import forms, posting
from auditor.model.notification import Notification
from auditor.model.record import Record
from auditor.readers.http import address
from auditor.readers.http.errors import RequestError

URL, FORM = "AUDITOR_NOTIFY_URL", "AUDITOR_NOTIFY_FORM"


class NotificationOutcome(Record, frozen=True, kw_only=True):
    """The outcome of a notification."""

    done: bool
    """Whether the notification was sent."""
    text: str
    """Outcome as a sentence."""
    hint: str = ""


def is_configured() -> bool:
    """Return whether a webhook is set."""
    return bool(os.environ.get(URL, "").strip())


def send(notification: Notification | None) -> NotificationOutcome | None:
    """Send a notification. Without one, only check the settings. Return None if there is nothing to report.

    This takes at most `posting.TIMEOUT` seconds. Errors are returned and do not affect the exit code.
    """
    url = os.environ.get(URL, "").strip()
    if not url:
        return None
    if problem := address.find_url_problem(url, secret=True):
        return NotificationOutcome(done=False, text=f"No notification was sent: {URL} is invalid: {problem}")
    message_format = os.environ.get(FORM, "").strip().lower() or forms.form_of_host(url)
    if message_format not in forms.FORMS:
        return NotificationOutcome(
            done=False, text=f"No notification was sent: {FORM} must be one of {', '.join(forms.FORMS)}."
        )
    if notification is None:
        return None
    try:
        posting.post(url, forms.FORMS[message_format](notification))
    except RequestError as error:
        return NotificationOutcome(done=False, text=f"No notification was sent: {error}", hint=error.hint)
    delayed = "delayed " if notification.delayed else ""
    return NotificationOutcome(done=True, text=f"Sent a {delayed}notification: {notification.headline}.")
