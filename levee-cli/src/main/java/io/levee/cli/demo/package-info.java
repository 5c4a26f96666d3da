/** {@code levee demo}: kills a broker under load and counts lost and duplicated messages. */
@Internal
package io.levee.cli.demo;

import io.levee.store.Internal;
