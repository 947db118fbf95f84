"""The HTTP client of all collectors: authentication, paging, rate limits, retries and stored responses.

A stored response saves requests for unchanged data, and lets a run be repeated without the server. Each product
supplies its own settings, see client.py.
"""
