-- Checks the settings that GitLab needs. Run it as GitLab's user, in GitLab's database; every column must be true.
SELECT current_setting('server_version_num')::int / 10000 IN (17, 18) AS version,
  current_setting('max_connections')::int >= 400 AS max_connections,
  pg_size_bytes(current_setting('shared_buffers')) >= pg_size_bytes('2GB') AS shared_buffers,
  current_setting('max_locks_per_transaction')::int >= 256 AS max_locks_per_transaction,
  pg_size_bytes(current_setting('work_mem')) >= pg_size_bytes('8MB') AS work_mem,
  current_setting('statement_timeout')::interval BETWEEN '15s' AND '60s' AS statement_timeout,
  count(*) = 3 AS extensions FROM pg_extension WHERE extname IN ('pg_trgm', 'btree_gist', 'amcheck');
