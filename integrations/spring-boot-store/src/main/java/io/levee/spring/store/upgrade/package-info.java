/** Ends the XA branches that Levee 1.2 has left in doubt. This package is not part of the API. */
package io.levee.spring.store.upgrade;
