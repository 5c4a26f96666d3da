/** Administration: requests to a running cluster, and detaching a stopped node. */
@Internal
package io.levee.ratis.admin;

import io.levee.store.Internal;
