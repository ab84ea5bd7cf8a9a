//! The facts of a machine that the run has renamed, for the properties that are evaluated when their
//! resource runs.

use alloc::boxed::Box;
use alloc::rc::Rc;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::sync::atomic::AtomicBool;
use core::sync::atomic::Ordering::Relaxed;

use once_cell::race::OnceBox;

use super::{Env, Filled, World};
use crate::names::Fuel;
use crate::value::{LazyMap, Map, Text, Value};

impl Env<'_> {
    /// Runs an evaluation in which the facts `hostname` and `fqdn` have these `names`, if there are
    /// any. Also returns whether it has read one of them.
    pub(crate) fn renamed<T>(
        &self,
        names: Option<[Text; 2]>,
        evaluate: &mut dyn FnMut(&Env<'_>) -> T,
    ) -> (T, bool) {
        let (Some(names), Value::Map(facts)) = (names, self.facts()) else {
            return (evaluate(self), false);
        };
        let names = Arc::new(Names {
            values: names.map(Value::Text),
            are_read: AtomicBool::new(false),
        });
        let mut variables = Vec::from(self.variables());
        variables[0].1 = Renamed::over(facts, &["host", "info"], &names);
        let variables = Some(&variables[..]);
        let result = evaluate(&Env { variables, ..*self });
        (result, names.are_read.load(Relaxed))
    }

    /// Evaluates a level of a hierarchy with the name of `--node` as the host name. `None` without
    /// that name, or if the level does not read the host name.
    pub(crate) fn level_of_node(&self, level: &str, fuel: &Fuel) -> Option<Filled> {
        let node = Text::from(self.facts().as_map()?.node()?);
        // The level has been evaluated before, and has given its slips.
        let world = &self
            .world_with_data(self.world.data().clone())
            .with_slips(Rc::default());
        let env = Env {
            world,
            variables: None,
            ..*self
        };
        let (filled, is_read) = env.renamed(Some([node.clone(), node]), &mut |env| {
            env.level(level, fuel)
        });
        filled.ok().filter(|_| is_read)
    }

    /// The facts that expressions see.
    pub(super) fn facts(&self) -> &Value {
        &self.variables()[0].1
    }

    /// As [`World::with_data`], with the facts of this environment.
    pub(crate) fn world_with_data(&self, data: Value) -> World {
        let mut world = self.world.with_data(data);
        world.variables[0].1 = self.facts().clone();
        world
    }
}

struct Names {
    /// The values of [`KEYS`].
    values: [Value; 2],
    are_read: AtomicBool,
}

/// A map of facts with the new names in or below it. It stays as lazy as the original.
struct Renamed {
    map: Map,
    /// The keys that lead to the map with the names.
    path: &'static [&'static str],
    names: Arc<Names>,
    /// The next map on that path.
    inner: OnceBox<Value>,
    all: OnceBox<Map>,
}

impl Renamed {
    fn over(map: &Map, path: &'static [&'static str], names: &Arc<Names>) -> Value {
        Value::Map(Map::lazy(Arc::new(Self {
            map: map.clone(),
            path,
            names: names.clone(),
            inner: OnceBox::new(),
            all: OnceBox::new(),
        })))
    }
}

impl LazyMap for Renamed {
    fn get(&self, key: &str) -> Option<&Value> {
        if let ([], Some(at)) = (self.path, KEYS.iter().position(|own| *own == key)) {
            self.names.are_read.store(true, Relaxed);
            return self.names.values.get(at);
        }
        match (self.path, self.map.get(key)?) {
            ([next, rest @ ..], Value::Map(inner)) if *next == key => {
                let renamed = || Box::new(Self::over(inner, rest, &self.names));
                Some(self.inner.get_or_init(renamed))
            }
            (_, value) => Some(value),
        }
    }

    fn all(&self) -> &Map {
        self.all.get_or_init(|| {
            let mut all = self.map.clone();
            for key in self.path.get(..1).unwrap_or(&KEYS) {
                if let Some(value) = self.get(key) {
                    all.insert(*key, value.clone());
                }
            }
            // The copy must store its entries, even if none was replaced.
            Box::new(all.shaped(self.map.shape()))
        })
    }

    fn original(&self) -> Option<&Map> {
        Some(&self.map)
    }
}

const KEYS: [&str; 2] = ["hostname", "fqdn"];
