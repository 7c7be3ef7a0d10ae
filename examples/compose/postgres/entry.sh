#!/bin/sh
# Creates the database at the first start, and then runs the command as the user postgres.
set -eu
: "${POSTGRES_USER:=postgres}" "${POSTGRES_DB:=$POSTGRES_USER}"

if [ "$(id -u)" = 0 ]; then
  mkdir -p "$PGDATA" /run/postgresql
  chown -R postgres:postgres "$PGDATA" /run/postgresql
  chmod 700 "$PGDATA"
  exec gosu postgres "$0" "$@"
fi

sql() { psql --quiet --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" "$@"; }

# The marker comes last, so an interrupted first start begins again.
if [ ! -e "$PGDATA/initialized" ]; then
  : "${POSTGRES_PASSWORD:?set it to the password of the database}"
  rm -rf "${PGDATA:?}"/*
  password=$(mktemp)
  printf '%s\n' "$POSTGRES_PASSWORD" >"$password"
  initdb --username "$POSTGRES_USER" --pwfile "$password" --auth-host scram-sha-256 \
    --auth-local trust --no-sync --no-instructions
  rm "$password"
  echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"

  # Clients cannot reach this temporary server.
  pg_ctl start --wait --options "-c listen_addresses=''"
  [ "$POSTGRES_DB" = postgres ] || createdb --username "$POSTGRES_USER" "$POSTGRES_DB"
  for script in /docker-entrypoint-initdb.d/*.sql; do
    [ ! -e "$script" ] || sql --dbname "$POSTGRES_DB" --file "$script"
  done
  pg_ctl stop --wait
  initdb --sync-only
  touch "$PGDATA/initialized"
  sync "$PGDATA/initialized" "$PGDATA"
fi

exec "$@"
