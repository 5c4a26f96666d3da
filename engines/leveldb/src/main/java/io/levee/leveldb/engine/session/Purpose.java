package io.levee.leveldb.engine.session;

import java.util.List;
import java.util.Locale;

/** Why a client asks a running store for a session. */
enum Purpose {
  BACKUP,

  /** Never uses the store's disk reserve. */
  INSPECTION,

  /** A session that changes the store. The server counts it as an inspection. */
  EDIT,

  /** A {@link CatchUp}, which has no snapshot and no calls. */
  CATCH_UP;

  /** The lines with which a request begins. */
  List<String> requestLines() {
    return List.of(Spool.PROTOCOL, name());
  }

  /** The word for it in messages. */
  String word() {
    return this == CATCH_UP ? "command" : name().toLowerCase(Locale.ROOT);
  }
}
