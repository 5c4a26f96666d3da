/**
 * Contracts for log topics: append, read, retention, compaction, named readers and consumer groups.
 */
@Internal
package io.levee.testkit.contract.logtopic;

import io.levee.store.Internal;
