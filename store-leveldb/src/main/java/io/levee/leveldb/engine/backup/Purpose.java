package io.levee.leveldb.engine.backup;

import java.util.Locale;

/** Why a client asks a running store for a snapshot. */
enum Purpose {
  BACKUP,

  /** Never uses the store's disk reserve, and is dropped as soon as its process has ended. */
  INSPECTION,

  /** A session that changes the store. The server counts it as an inspection. */
  EDIT;

  /** The word for it in messages and in a request. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
