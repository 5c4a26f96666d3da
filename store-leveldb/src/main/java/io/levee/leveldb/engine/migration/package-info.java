/**
 * Reads the files that only storage format 1 has, log mirrors and value files, and converts them.
 *
 * <p>Internal. Nothing here writes format 1.
 */
package io.levee.leveldb.engine.migration;
