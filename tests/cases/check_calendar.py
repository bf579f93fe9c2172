"""Reads `calendar.ics` with an independent parser. A test of the node compares its own output with that file.

After changing the file, run: pip install icalendar && python3 tests/cases/check_calendar.py
"""

from datetime import UTC, datetime
from pathlib import Path

from icalendar import Calendar

lines = Path(__file__).with_name("calendar.ics").read_text(encoding="utf-8").splitlines()
assert all(len(line.encode()) <= 75 for line in lines)
calendar = Calendar.from_ical("".join(line + "\r\n" for line in lines))
(event,) = calendar.events
assert not calendar.errors and not event.errors
assert event["SUMMARY"] == "a, b; c\\d\nnext: " + "Größe 夜間 🔥 " * 8
assert event.start == datetime(2027, 3, 22, 8, tzinfo=UTC)
assert event.end == datetime(2027, 3, 29, 7, tzinfo=UTC)
assert event.decoded("DTSTAMP") == datetime(2027, 3, 1, 12, 30, tzinfo=UTC)
