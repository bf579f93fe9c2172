-- The tables and indexes that came after version 0.1.0. A file may have any of them already.

-- The facts. See the module `fact_rows`.
CREATE TABLE IF NOT EXISTS facts (
  oid INTEGER NOT NULL, seq INTEGER NOT NULL, json TEXT NOT NULL, PRIMARY KEY (oid, seq)) WITHOUT ROWID;

-- The devices on which members have signed in. See the module `device_rows`.
CREATE TABLE IF NOT EXISTS soft_devices (
  uid TEXT NOT NULL, signed_in_at INTEGER NOT NULL, last_seen INTEGER NOT NULL, address TEXT NOT NULL, name TEXT NOT NULL,
  rev INTEGER NOT NULL UNIQUE, exposed INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (uid, signed_in_at)) WITHOUT ROWID;

-- The replies to each message, its edits that still have a text, the pins, the users with a read marker in each room, and
-- the open alerts.
CREATE INDEX IF NOT EXISTS replies ON events (target) WHERE kind = 0 AND target IS NOT NULL;
CREATE INDEX IF NOT EXISTS unerased_edits ON events (target) WHERE kind = 1 AND text <> ' ';
CREATE INDEX IF NOT EXISTS pins ON reactions (emoji) WHERE emoji = '📌' AND active;
CREATE INDEX IF NOT EXISTS readers ON soft_reads (rid);
CREATE INDEX IF NOT EXISTS open_alerts ON soft_reads (uid) WHERE substr(uid, 1, 2) = '0a' AND length(uid) = 32 AND seq < 1 << 60;

-- The index of the threads. See the module `threads`.
--
-- - `threads`: `root` is the id of the first message, and `key` its hash, by which marks name the thread. `shown` counts
--   the messages that are not deleted, the first one too, and `last` is the time of the newest. `native` counts those
--   of them that no import has brought.
-- - `thread_messages`: the messages of each thread, with their participants. `foreign_rid` is the room
--   of a first message that answers one in another room, because a claim can show both rooms as one.
-- - `thread_turns`: when each participant has written or was named.
-- - `thread_participants`: the threads of each participant. `hour` is that of `last`, so most replies change no row here.
CREATE TABLE IF NOT EXISTS threads (
  tid INTEGER PRIMARY KEY, rid INTEGER NOT NULL, root TEXT NOT NULL, key TEXT NOT NULL,
  first INTEGER NOT NULL, last INTEGER NOT NULL, shown INTEGER NOT NULL, native INTEGER NOT NULL);
CREATE INDEX IF NOT EXISTS threads_by_key ON threads (key);
CREATE TABLE IF NOT EXISTS thread_messages (
  tid INTEGER NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL, id TEXT NOT NULL,
  is_shown INTEGER NOT NULL, is_native INTEGER NOT NULL, participants TEXT NOT NULL, foreign_rid INTEGER,
  PRIMARY KEY (tid, ts, oid)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS thread_messages_by_id ON thread_messages (id);
CREATE INDEX IF NOT EXISTS foreign_replies ON thread_messages (foreign_rid) WHERE foreign_rid IS NOT NULL;
CREATE TABLE IF NOT EXISTS thread_turns (
  tid INTEGER NOT NULL, who TEXT NOT NULL, ts INTEGER NOT NULL, oid INTEGER NOT NULL,
  PRIMARY KEY (tid, who, ts, oid)) WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS thread_participants (
  tid INTEGER NOT NULL, who TEXT NOT NULL, spelling TEXT, rid INTEGER NOT NULL, hour INTEGER NOT NULL,
  PRIMARY KEY (tid, who)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS threads_by_participant ON thread_participants (who, rid, hour);

-- The index of the mentions. `word` is a hash of the word. See the module `mention_index`.
CREATE TABLE IF NOT EXISTS mentions (
  word INTEGER NOT NULL, rid INTEGER NOT NULL, ts INTEGER NOT NULL, PRIMARY KEY (word, rid, ts)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS mentions_by_time ON mentions (ts);

-- `id` counts the removals from 1. See the module `removed_messages`.
CREATE TABLE IF NOT EXISTS removed_messages (
  id INTEGER PRIMARY KEY, ts INTEGER NOT NULL, oid INTEGER NOT NULL, seq INTEGER NOT NULL);

-- The index of the marks. `owner` and `key` together are the register's dummy user, and the times are those of
-- `MarkTimes`. See the module `mark_index`.
CREATE TABLE IF NOT EXISTS marks (
  owner TEXT NOT NULL, key TEXT NOT NULL, rid INTEGER NOT NULL, at INTEGER NOT NULL, listed INTEGER, due INTEGER,
  PRIMARY KEY (owner, key, rid)) WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS marks_by_time ON marks (rid, at);
CREATE INDEX IF NOT EXISTS listed_marks ON marks (owner, listed) WHERE listed IS NOT NULL;
CREATE INDEX IF NOT EXISTS reminders ON marks (due) WHERE due IS NOT NULL;
