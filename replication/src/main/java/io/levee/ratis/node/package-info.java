/** A running node: joins a cluster, drives Ratis, and opens the store while it leads. */
@Internal
package io.levee.ratis.node;

import io.levee.store.Internal;
