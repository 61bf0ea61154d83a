package io.quorate.arch.violations.client.recipe.core;

import java.util.concurrent.CompletableFuture;

/** Lets other threads into a core. */
interface HasFuture {
  CompletableFuture<Void> done();
}
