"""Compute the share of traffic that a canary receives without traffic routing: its share of the Pods (Argo Rollouts
1.9, `utils/replicaset/canary.go`)."""


def canary_pods(replicas: int, weight: int, *, max_weight: int = 100, surge: bool = True) -> tuple[int, int]:
    """Return the number of canary Pods and of all Pods at a weight. `surge`: whether additional Pods can run during the
    update.

    Of the possible numbers, the first one that is closest to the weight is used.
    """
    if replicas <= 0:
        return 0, 0
    rounded_up, rounded_down = -(-replicas * weight // max_weight), replicas * weight // max_weight
    allows_zero = weight in {0, max_weight} or (replicas == 1 and not surge)
    options = []
    if rounded_up < replicas or allows_zero:
        options.append((rounded_up, replicas))
    if not _is_tie(replicas, weight, max_weight) and (rounded_down > 0 or allows_zero):
        options.append((rounded_down, replicas))
    if surge:
        options.append((rounded_up, replicas + 1))
        if not _is_tie(replicas + 1, weight, max_weight) and (rounded_down > 0 or allows_zero):
            options.append((rounded_down, replicas + 1))
    if not options:
        return 0, replicas
    # |canary / total - weight / most|, as the fraction over `total`: compared exactly
    return min(options, key=lambda option: _distance(option[0], option[1], weight, max_weight))


def percent_rounded_up(canary: int, total: int) -> int:
    """Return the percentage, rounded up, so that it exceeds a limit if the exact value does."""
    return -(-canary * 100 // total) if total else 0


def _is_tie(total: int, weight: int, max_weight: int) -> bool:
    return total * weight % max_weight * 2 == max_weight


def _distance(canary: int, total: int, weight: int, max_weight: int) -> float:
    return abs(canary * max_weight / total - weight)
