//! Starts tasks in a way that keeps the program small and quick to build.

use std::pin::Pin;

use tokio::task::JoinHandle;
use tokio_util::task::TaskTracker;

pub trait SpawnBoxed {
    /// Like `spawn`, but hides the future's type. The compiler otherwise makes about 20 kB of tokio's code for each place
    /// that spawns a task.
    fn spawn_boxed<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T>;
}

impl SpawnBoxed for TaskTracker {
    fn spawn_boxed<T: Send + 'static>(
        &self,
        task: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        let task: Pin<Box<dyn Future<Output = T> + Send>> = Box::pin(task);
        self.spawn(task)
    }
}
