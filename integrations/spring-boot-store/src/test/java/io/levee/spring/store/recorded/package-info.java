/** Records and runs the service directories of the compatibility gate. */
package io.levee.spring.store.recorded;
