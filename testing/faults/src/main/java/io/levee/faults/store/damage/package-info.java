/** The campaign {@code damage}: a store must detect a damaged file, or be unaffected. */
package io.levee.faults.store.damage;
