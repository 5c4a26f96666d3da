/** Levee's own calls between nodes and from admin commands, as a gRPC service on Ratis's port. */
@Internal
package io.levee.ratis.control;

import io.levee.store.Internal;
