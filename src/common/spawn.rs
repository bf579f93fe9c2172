//! Starts tasks in a way that keeps the program small and quick to build, and lets no panic pass unnoticed.

use std::future::poll_fn;
use std::panic::Location;
use std::pin::Pin;

use tokio::task::JoinHandle;
use tokio_util::task::TaskTracker;

use crate::crashes::CrashGuard;

pub trait SpawnBoxed {
    /// Like `spawn`, but hides the future's type. The compiler otherwise makes about 20 kB of tokio's code for each place
    /// that spawns a task. A panic raises an alarm that names the caller's file.
    #[track_caller]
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
        self.spawn(watched(Box::pin(task), Location::caller().file()))
    }
}

fn watched<T>(
    mut task: Pin<Box<dyn Future<Output = T> + Send>>,
    name: &'static str,
) -> impl Future<Output = T> {
    poll_fn(move |context| {
        let _guard = CrashGuard(name);
        task.as_mut().poll(context)
    })
}
