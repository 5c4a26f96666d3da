package io.levee.leveldb.repair;

/** Whether a surviving message or delayed job was still stored when the damage happened. */
enum Liveness {
  LIVE,
  DOUBTFUL,
  REMOVED
}
