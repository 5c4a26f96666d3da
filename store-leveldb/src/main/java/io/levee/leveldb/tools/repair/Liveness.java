package io.levee.leveldb.tools.repair;

/** Whether a surviving message or delayed job was still stored when the damage happened. */
enum Liveness {
  LIVE,
  DOUBTFUL,
  REMOVED
}
