/**
 * The binding to RocksDB. The store finds it on the class path through {@link
 * java.util.ServiceLoader}; applications do not call it.
 */
package io.levee.rocksdb;
