-- The records of alerts that may still fire. `chat_protocol::register::alerts` explains the values.
-- The previous release makes its own index again when it takes the file back.
DROP INDEX IF EXISTS open_alerts;
CREATE INDEX IF NOT EXISTS firing_alerts ON soft_reads (uid, seq)
  WHERE substr(uid, 1, 2) = '0a' AND length(uid) = 32 AND (seq < 1 << 60 OR (seq >= 1 << 62 AND seq % 2 = 1));
