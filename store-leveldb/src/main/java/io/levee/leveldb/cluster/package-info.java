/**
 * The entry points of a replicated store. They need {@code levee-store-ratis} on the class path.
 */
package io.levee.leveldb.cluster;
