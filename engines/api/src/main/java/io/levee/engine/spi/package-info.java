/**
 * The interface between the store and a native index library.
 *
 * <p>Internal: it is not API and may change in any release. The store and a provider must have the
 * same version.
 */
package io.levee.engine.spi;
