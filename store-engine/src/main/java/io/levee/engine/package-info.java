/**
 * The interface between the store and its storage engine: an ordered key-value map with point
 * reads, bounded scans of a stable view, and atomic batches with a chosen durability.
 *
 * <p>It also guards native handles against misuse. It knows nothing of messages or destinations and
 * depends on no storage library.
 */
package io.levee.engine;
