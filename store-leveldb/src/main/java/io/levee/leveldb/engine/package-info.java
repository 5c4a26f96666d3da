/**
 * The storage engine: a commit log in front of a LevelDB index. This package joins the two with the
 * in-memory overlay, checkpoints and the segment collector, and opens and closes a store.
 *
 * <p>It does not know what the keys and values mean.
 */
package io.levee.leveldb.engine;
