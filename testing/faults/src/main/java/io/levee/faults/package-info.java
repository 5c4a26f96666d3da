/**
 * The command line of the campaign scripts. The campaigns of {@code scripts/fault-campaign} are in
 * {@code store}, which like {@code system} needs only the store's jars. The other subpackages also
 * need a broker or a transaction manager.
 */
package io.levee.faults;
