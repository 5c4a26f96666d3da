/** What the fuzz targets of the store and of its engine share. */
@Internal
package io.levee.testkit.fuzz;

import io.levee.store.Internal;
