-- Version 0.3.0 builds the index `texts_with_at_sign` at each start. If the file has it, that version has run last, and may
-- have let messages expire without deleting their rows from the indexes of later versions.

-- Without its cursors, the store builds the index of the threads again.
DELETE FROM meta WHERE key GLOB 'threads/*' AND EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'texts_with_at_sign');

DELETE FROM mentions WHERE EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'texts_with_at_sign')
  AND NOT EXISTS (SELECT 1 FROM timeline t WHERE t.rid = mentions.rid AND t.ts = mentions.ts);

DROP INDEX IF EXISTS texts_with_at_sign;
