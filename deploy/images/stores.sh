#!/usr/bin/env bash
# stores.tar: SQLite, GNU tar, rsync, and a program that counts in an LMDB.
set -euo pipefail
. "$(dirname "${BASH_SOURCE[0]}")/rootfs.sh"
current stores && exit 0
begin stores sqlite3 tar rsync liblmdb-dev
cp -L "$unpacked"/usr/bin/{sqlite3,rsync} "$root/usr/bin/"
cp -L "$(find "$unpacked" -path '*/bin/tar' -print -quit)" "$root/usr/bin/gnu-tar"
with_libraries "$root"/usr/bin/*
gcc -static -idirafter "$unpacked/usr/include" -o "$root/usr/bin/lmdb-count" -xc - -xnone "$unpacked"/usr/lib/*/liblmdb.a <<'C'
/* Prints each number that it has committed, until /stop exists. It is nearly always in a transaction, or waits for one. */
#include <assert.h>
#include <lmdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int main(void)
{
	MDB_env *store;
	MDB_txn *change;
	MDB_dbi table;
	MDB_val key = { 1, "n" }, found;
	assert(mdb_env_create(&store) == 0 && mdb_env_open(store, ".", 0, 0600) == 0);
	for (long count = 0; access("/stop", F_OK) != 0; usleep(1000)) {
		assert(mdb_txn_begin(store, NULL, 0, &change) == 0 && mdb_dbi_open(change, NULL, 0, &table) == 0);
		if (mdb_get(change, table, &key, &found) == 0)
			memcpy(&count, found.mv_data, sizeof(count));
		usleep(50000);
		count += 1;
		assert(mdb_put(change, table, &key, &(MDB_val){ sizeof(count), &count }, 0) == 0 && mdb_txn_commit(change) == 0);
		printf("%ld\n", count);
	}
}
C
finish stores
