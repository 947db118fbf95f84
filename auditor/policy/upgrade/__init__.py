"""Relate the waivers, baseline entries and confirmations that were written for format 1 to the results of today."""
