/**
 * The interface between the store and its storage engine: an ordered key-value map with point
 * reads, bounded scans of a snapshot, and atomic batches with a chosen durability.
 *
 * <p>Only {@link io.levee.engine.IndexType} is API; the rest may change in any release. To decorate
 * an {@link io.levee.engine.Engine}, extend {@link io.levee.engine.ForwardingEngine}. To bind a
 * storage library, implement {@link io.levee.engine.RawEngine} and wrap it in a {@link
 * io.levee.engine.GuardedEngine}, which protects its native handles from misuse.
 *
 * <p>This package knows nothing of messages or destinations, and depends on no storage library.
 */
package io.levee.engine;
