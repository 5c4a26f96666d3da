/**
 * The settings and results of continuous backup. {@link
 * io.levee.leveldb.StoreOptions#withArchive(java.nio.file.Path)} turns it on, and {@link
 * io.levee.leveldb.StoreArchive} verifies and restores an archive.
 */
package io.levee.leveldb.archive;
