/** Contracts for storage engines: entries, scans, life cycle and concurrency. */
@Internal
package io.levee.testkit.contract.engine;

import io.levee.store.Internal;
