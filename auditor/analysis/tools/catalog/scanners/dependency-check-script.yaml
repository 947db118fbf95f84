# OWASP Dependency-Check
programs: [dependency-check.sh]
hook: scanners.scanning.dependency_check
